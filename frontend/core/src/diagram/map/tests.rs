use lessons::lesson::Picture;
use test_support::sweep;

use super::*;
use crate::diagram::layout::grid::tests::end_of;
use crate::testing::test_logs::{COURSE, lesson, scripted_lessons};

#[test]
fn sweep_crashes_block_exactly_the_transfers_that_need_their_nodes() {
    let index = COURSE.lessons.iter().position(|it| it.entry.slug == "blast-radius").unwrap();
    let script = COURSE.lessons[index].parse_script().unwrap();
    for variant in ["shared", "own"] {
        let picture = &COURSE.lessons[index].focus_at(variant, 1).unwrap().picture;
        let Some(Picture::Map(map)) = picture else { panic!("no map") };
        // Three bits per transfer: the payer, the coordinator and the payee.
        for bits in sweep::cases(0..0o1000_u32) {
            let chosen = map.places.iter().enumerate().filter(|(bit, _)| (bits >> bit) & 1 == 1);
            let crashed: Vec<_> = chosen.map(|(_, place)| place.node.clone()).collect();
            let is_service_down = variant == "shared" && bits & 0o222 != 0;
            let is_stuck = |row: &u32| is_service_down || bits & row != 0;
            let expected = match [0o7, 0o70, 0o700].into_iter().filter(is_stuck).count() {
                0 => "3 of 3 transfers done. $0 frozen.".to_owned(),
                n => format!("{n} of 3 transfers stuck. ${} frozen.", 30 * n),
            };
            let log = crashes::run(&script, variant, map, &crashed).unwrap();
            assert_eq!(
                crashes::is_total_outage(map, &log),
                [0o7, 0o70, 0o700].iter().all(is_stuck)
            );
            let map_state = MapState::new(map, &log, &log.snapshot_at(log.len()));
            assert_eq!(map_state.tally.to_string(), expected, "{variant}: {crashed:?}");
        }
    }
}

#[test]
fn no_request_reaches_the_lock_through_a_broken_gateway() {
    let log = lesson("the-bootstrap-cycle", "cycle");
    let broken =
        log.events().position(|it| matches!(it.kind, TraceKind::WriteApplied { value: 0, .. }));
    let recipients = log.slice(broken.unwrap()..log.len()).filter_map(|event| match &event.kind {
        TraceKind::RequestSent { to, .. } => Some(to.name()),
        _ => None,
    });
    assert_eq!(recipients.collect::<Vec<_>>(), ["gateway"]);
}

#[test]
fn a_map_shows_a_cause_only_after_its_failure() {
    let map_state = |lesson, step| {
        let (log, snapshot) = end_of(lesson, step);
        let Some(Picture::Map(map)) = &snapshot.emphasis.picture else { panic!("no map") };
        MapState::new(map, &log, &snapshot)
    };
    assert_eq!(
        ["decided", "dies"].map(|it| map_state("blast-radius shared", it).regions.len()),
        [0, 1]
    );
    assert_eq!(
        ["collision", "rollback"].map(|it| map_state("the-bootstrap-cycle cycle", it).links.len()),
        [2, 3]
    );
}

#[test]
fn a_quorum_that_has_lost_a_server_is_only_a_belief() {
    let script = "clients A B\nserver one two three four five\nunreachable four\n\
        unreachable five\nA redlock ttl=1h\n";
    let lesson = COURSE.lessons.iter().position(|it| it.entry.slug == "redlock").unwrap();
    let map = COURSE.lessons[lesson].focus.iter().find_map(|step| match &step.picture {
        Some(Picture::Map(map)) => Some(map),
        _ => None,
    });
    let map_state = |script: &str| {
        let log = crate::testing::test_logs::play(script::parse(script).unwrap(), "");
        quorum::state(map.unwrap(), &log, &log.snapshot_at(log.len()))
    };
    let headline = |script: &str| map_state(script).tally.headline;
    let n_cut = |script: &str| map_state(script).links.iter().filter(|link| link.is_cut).count();
    assert_eq!([n_cut(script), n_cut(&format!("{script}heal five"))], [2, 1]);
    assert_eq!(headline(script), "One holder: A");
    assert_eq!(headline(&format!("{script}crash three at now and stay down")), "One holder: A");
    let lost = format!("{script}crash three and lose storage\nrestart three");
    assert_eq!(headline(&lost), "A only believes that it holds the lock");
}

#[test]
fn a_map_opens_with_the_links_that_its_run_uses() {
    let mut n_checked = 0;
    for lesson in scripted_lessons() {
        let Some(Picture::Map(map)) = lesson.steps.iter().find_map(|it| it.picture.as_ref()) else {
            continue;
        };
        let map_state = |cursor| MapState::new(map, &lesson.log, &lesson.log.snapshot_at(cursor));
        let opening = map_state(0);
        let is_drawn =
            |Link { from, to, .. }: &Link| opening.idle_links.contains(&[from.clone(), to.clone()]);
        if opening.links.is_empty()
            && matches!(map.subject, Subject::Transfers | Subject::Funds | Subject::Quorum)
        {
            assert!(map_state(lesson.log.len()).links.iter().all(is_drawn), "{}", lesson.name);
            n_checked += 1;
        }
    }
    assert!(n_checked > 3);
}
