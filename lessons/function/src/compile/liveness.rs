//! Finds the variables that a waiting process will never read again, by a backward dataflow analysis.
//!
//! A search can then merge the states that differ only in those, and recognize a loop that polls.

use std::collections::BTreeSet;

use crate::program::{Function, Instruction};

pub(super) fn mark_dead_slots(function: &mut Function) {
    let code = Vec::from_iter(function.code.iter().map(|(instruction, _)| instruction));
    let successors = Vec::from_iter((0..code.len()).map(|address| successors(&code, address)));
    // The slots that are live before each instruction.
    let mut live = vec![BTreeSet::new(); code.len()];
    let mut has_changed = true;
    while std::mem::take(&mut has_changed) {
        for address in (0..code.len()).rev() {
            let later = successors[address].iter().flat_map(|next| &live[*next]);
            let mut slots: BTreeSet<usize> = later.copied().collect();
            match code[address] {
                Instruction::Load(slot) | Instruction::EndFinally(slot) => slots.insert(*slot),
                Instruction::Store(slot) | Instruction::Finally { slot, .. } => slots.remove(slot),
                _ => false,
            };
            has_changed |= slots != live[address];
            live[address] = slots;
        }
    }
    let dead = |address: usize| {
        let slots = (0..function.n_slots).filter(|slot| !live[address].contains(slot));
        (address, Vec::from_iter(slots))
    };
    let waits = (0..code.len()).filter(|address| can_wait(code[*address]));
    function.dead_slots = waits.map(dead).filter(|(_, slots)| !slots.is_empty()).collect();
}

fn can_wait(instruction: &Instruction) -> bool {
    use Instruction::{Call, Now, Request, Sleep};
    matches!(instruction, Request(..) | Sleep | Now | Call(..))
}

/// The addresses that can follow an instruction, or more.
fn successors(code: &[&Instruction], address: usize) -> Vec<usize> {
    // A `try` covers the code up to its handler.
    let handlers = code[..address].iter().filter_map(|it| match it {
        Instruction::Try(handler) if address < *handler => Some(*handler),
        _ => None,
    });
    match *code[address] {
        Instruction::Return => Vec::new(),
        Instruction::Throw => handlers.collect(),
        Instruction::Jump(target) | Instruction::Finally { address: target, .. } => vec![target],
        Instruction::JumpUnless(target) => vec![address + 1, target],
        Instruction::EndFinally(own) => {
            let is_call =
                |at: &usize| matches!(*code[*at], Instruction::Finally { slot, .. } if slot == own);
            (0..code.len()).filter(is_call).map(|call| call + 1).collect()
        }
        ref other if can_wait(other) => handlers.chain([address + 1]).collect(),
        _ => vec![address + 1],
    }
}
