//! Views, hints and errors of individual attempts.

use std::assert_matches;

use model_checker::challenge::{
    Attempt, Error, MOVES_MAX, Request, Response, SLUGS, respond, verdict,
};

use super::support::{attempt, ids, shortest_win};

#[test]
fn a_view_shows_results_the_current_line_and_spent_budgets() {
    let view = attempt("get-past-the-fence", None, &ids("a.a.expire.b")).view();
    let a = &view.actors[0];
    let lines = a.code.iter().map(|line| (&*line.text, line.comment.as_deref(), line.is_current));
    let expected = [
        ("const charge = async () => adjust(-5);", None, false),
        ("async function adjust(amount: number) {", None, false),
        ("  const token = await lock.acquire(TTL);", Some("1"), false),
        ("  const old = await ledger.read(ROW);", Some("$100"), false),
        ("  await ledger.write(ROW,", None, true),
        ("    old.value + amount, { token });", None, false),
        ("  await lock.release(token);", None, false),
        ("}", None, false),
    ];
    assert_eq!(lines.collect::<Vec<_>>(), expected);
    let expire = view.choices.last().unwrap();
    assert_eq!((expire.is_enabled, expire.note.as_deref()), (false, Some("no pauses left")));
}

#[test]
fn a_look_at_the_clock_is_a_move_only_in_a_condition() {
    let next_steps = ["", "a", "a.a"].map(|moves| {
        let view = attempt("lose-an-update", Some("check-clock"), &ids(moves)).view();
        let mut code = view.actors[0].code.iter();
        code.find(|line| line.is_current).unwrap().text.trim().to_owned()
    });
    let expected = [
        "const old = await ledger.read(ROW);",
        "if (Date.now() >= end) return;",
        "await ledger.write(ROW,",
    ];
    assert_eq!(next_steps, expected);
}

#[test]
fn an_ack_of_the_reversed_decision_is_called_old() {
    for (slug, decision) in [("decide-twice", "COMMIT"), ("print-money", "ABORT")] {
        let view = attempt(slug, None, &shortest_win(slug)).view();
        let last_move = &view.replay.steps[view.moves.len() - 1];
        assert!(last_move.title.ends_with("(epoch 2)"), "{last_move:?}");
        assert!(last_move.description.contains(&format!("old ACK of {decision}")), "{last_move:?}");
        let comments: Vec<_> =
            view.actors[1].code.iter().map(|line| line.comment.as_deref()).collect();
        assert_eq!((comments[1], comments[5]), (Some("epoch 2"), Some("2 of 2, 1 old")));
    }
}

#[test]
fn a_guarantee_names_the_damage_that_the_fix_leaves() {
    for (slug, fix, damage) in
        [("freeze-the-money", "wait", "still stuck"), ("print-money", "epochs", "still reverse")]
    {
        let agreement = attempt(slug, Some(fix), &[]).view().guarantee;
        assert_eq!(agreement, "No participant commits while the other aborts.");
        let attacked = Attempt::adapted(slug, fix, &shortest_win(slug)).unwrap().view().guarantee;
        assert!(attacked.starts_with(&agreement) && attacked.contains(damage), "{attacked}");
    }
}

#[test]
fn following_the_hints_wins_in_the_fewest_moves() {
    for slug in SLUGS {
        let mut moves = Vec::new();
        while !attempt(slug, None, &moves).view().is_won {
            let current = attempt(slug, None, &moves);
            let (advice, choices) = (current.advice(), current.view().choices);
            assert_eq!(advice.last_winnable, Some(moves.len()));
            let next = advice.win.unwrap().remove(0);
            assert!(choices.iter().any(|choice| choice.is_enabled && choice.id == next));
            moves.push(next);
        }
        assert_eq!(moves.len(), shortest_win(slug).len(), "{slug}");
        assert_eq!(attempt(slug, None, &moves).advice().win, Some(Vec::new()));
    }
}

#[test]
fn a_dead_end_reports_the_last_winnable_prefix() {
    for (slug, moves, n_winnable) in [
        // A writes while it still holds the lease.
        ("lose-an-update", "a.a.a.b.b", 1),
        ("lose-an-update", "a.expire.b.b.a", 4),
        ("freeze-the-money", "crash", 0),
    ] {
        let advice = attempt(slug, None, &ids(moves)).advice();
        assert_eq!(advice.win, None, "{moves}");
        assert_eq!(advice.last_winnable, Some(n_winnable), "{moves}");
    }
}

#[test]
fn an_adapted_attack_runs_the_lines_that_the_fix_added() {
    let attack = ids("a.a.expire.b.b.a.b");
    let view = Attempt::adapted("get-past-the-fence", "claim", &attack).unwrap().view();
    assert_eq!(view.moves, ids("a.a.a.expire.b.b.b.a.b"));
    assert_eq!(view.choices[0].note.as_deref(), Some("gave up"));
}

#[test]
fn no_hint_or_choice_exceeds_the_move_limit() {
    // B's acquire is refused while A holds the lease, so it can be repeated.
    let stalled = |n_moves| attempt("lose-an-update", None, &vec!["b".to_owned(); n_moves]);
    let advice = stalled(MOVES_MAX - 1).advice();
    assert_eq!((advice.win, advice.last_winnable), (None, Some(MOVES_MAX - 6)));
    assert!(stalled(MOVES_MAX).view().choices.iter().all(|choice| !choice.is_enabled));
}

#[test]
fn invalid_input_is_rejected_with_the_cause() {
    let error = |slug, fix, moves: &str| Attempt::new(slug, fix, &ids(moves)).unwrap_err();
    let illegal = |index, id: &str| Error::IllegalMove { index, id: id.to_owned() };
    let slug = "lose-an-update";
    assert_eq!(error("nope", None, ""), Error::UnknownChallenge("nope".to_owned()));
    assert_eq!(error(slug, Some("claim"), ""), Error::UnknownFix("claim".to_owned()));
    assert_eq!(verdict(slug, "claim"), Err(Error::UnknownFix("claim".to_owned())));
    assert_eq!(error(slug, None, &"b.".repeat(61)), Error::TooManyMoves(61));
    assert_eq!(error(slug, None, "a.c"), illegal(1, "c"));
    assert_eq!(error(slug, None, "a..a"), illegal(1, ""));
    assert_eq!(error(slug, None, "expire.b.expire"), illegal(2, "expire"));
    assert_eq!(error(slug, None, "a.expire.b.b.b.a.a"), illegal(6, "a"), "no move follows a win");
    assert_eq!(Attempt::adapted(slug, "fence", &ids("c")).unwrap_err(), illegal(0, "c"));
    let message = error(slug, None, &format!("a.{}", "é".repeat(9_000))).to_string();
    assert!(message.starts_with("Move 2 (\"éé") && message.len() < 200, "{message}");
}

#[test]
fn requests_and_responses_round_trip_as_json() {
    let (slug, attack) = ("lose-an-update", shortest_win("lose-an-update"));
    let ask = |request: Request| {
        let response = respond(&serde_json::from_value(serde_json::json!(request)).unwrap());
        serde_json::from_value::<Response>(serde_json::json!(response)).unwrap()
    };
    let advice = Response::Advice(attempt(slug, None, &attack).advice());
    assert_eq!(ask(Request::Advice { challenge: slug.to_owned(), moves: attack }), advice);
    let judge = |fix: &str| ask(Request::Verdict { challenge: slug.into(), fix: fix.into() });
    assert_eq!(judge("fence"), Response::Verdict(verdict(slug, "fence").unwrap()));
    assert_matches!(judge("none"), Response::Error(Error::UnknownFix(_)));
}
