//! Presses that come faster than the lab responds.

use super::Page;
use crate::running::{Actor, Design, Move, Press};

#[test]
fn queued_steps_and_faults_happen_in_the_order_of_their_presses() {
    for (design, actor) in [(Design::LOCK, Actor::A), (Design::Transfers, Actor::Coordinator)] {
        let step = Move::Run(actor);
        let moves = [step, step, Move::Halt(actor), Move::Recover(actor), step];
        let mut page = Page::open(design);
        for next in moves {
            page.press(if next == step { Press::Step(actor) } else { Press::Make(next) });
        }
        assert_eq!(page.settle().run.system().record.moves, moves);
    }
}

#[test]
fn a_restart_during_the_countdown_does_not_wait_for_the_timeout() {
    let record = "1.transfer.100.tx.tx.tx.tx.halt-bob";
    let mut page = Page::after(record);
    page.press(Press::Step(Actor::Coordinator));
    assert_eq!(page.player.next(page.run.system()), Some(Move::TimeOut));
    page.press(Press::Make(Move::Recover(Actor::Bob)));
    assert_eq!(page.player.next(page.run.system()), Some(Move::Recover(Actor::Bob)));
}
