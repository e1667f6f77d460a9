use chrono::DateTime;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;

use super::*;
use crate::kubernetes::schema;

/// The first and last second of the years 0 to 9999.
const FIRST: i64 = -62_167_219_200;
const LAST: i64 = 253_402_300_799;

fn envelope(raw: Vec<u8>) -> Vec<u8> {
    [MAGIC, &Envelope { type_meta: None, raw }.encode_to_vec()].concat()
}

fn encode(text: &str, time: Timestamp) -> Vec<u8> {
    let labels = [(text.to_owned(), text.to_owned())].into();
    let metadata = ObjectMeta { uid: text.to_owned(), labels, ..ObjectMeta::default() };
    let holder_identity = Some(text.to_owned());
    let spec = LeaseSpec { holder_identity, renew_time: Some(time), ..LeaseSpec::default() };
    envelope(Lease { metadata: Some(metadata), spec: Some(spec) }.encode_to_vec())
}

fn assert_decoded_or_rejected(body: &[u8]) {
    for result in [lease(body), delete_options(body)] {
        assert!(result.err().is_none_or(|status| status.code == 400));
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn any_bytes_are_decoded_or_rejected(bytes: Vec<u8>) {
        assert_decoded_or_rejected(&bytes);
        assert_decoded_or_rejected(&[MAGIC, &bytes].concat());
        assert_decoded_or_rejected(&envelope(bytes));
    }

    #[test]
    fn a_damaged_lease_is_decoded_or_rejected(at: Index, byte: u8) {
        let mut body = encode("jobs", Timestamp { seconds: Some(LAST), nanos: 1_000 });
        let at = at.index(body.len());
        body[at] = byte;
        assert_decoded_or_rejected(&body);
        assert_decoded_or_rejected(&body[..at]);
    }

    #[test]
    fn strings_round_trip_and_the_zero_time_is_unset(text: String) {
        let decoded = lease(&encode(&text, Timestamp::default())).unwrap();
        prop_assert_eq!(&decoded["metadata"]["uid"], &text);
        prop_assert_eq!(&decoded["metadata"]["labels"][&text], &text);
        prop_assert_eq!(&decoded["spec"]["holderIdentity"], &text);
        prop_assert!(decoded["spec"]["renewTime"].is_null());
    }

    #[test]
    fn a_timestamp_round_trips_unless_it_is_out_of_range(
        seconds in prop_oneof![any::<i64>(), FIRST..LAST, FIRST - 1..=FIRST, LAST..=LAST + 1],
        nanos in prop_oneof![any::<i32>(), 0..1_000_000_000],
    ) {
        let decoded = lease(&encode("a", Timestamp { seconds: Some(seconds), nanos }));
        if (FIRST..=LAST).contains(&seconds) && (0..1_000_000_000).contains(&nanos) {
            let (lease, _) = schema::decode(&decoded.unwrap()).unwrap();
            let time = DateTime::parse_from_rfc3339(lease["spec"]["renewTime"].as_str().unwrap());
            let micros = seconds * 1_000_000 + i64::from(nanos) / 1_000;
            prop_assert_eq!(time.unwrap().timestamp_micros(), micros);
        } else {
            prop_assert_eq!(decoded.unwrap_err().code, 400);
        }
    }
}
