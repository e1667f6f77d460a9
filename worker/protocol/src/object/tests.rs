use serde::de::DeserializeOwned;

use super::*;
use crate::apiserver::ApiServer;
use crate::fence::FencedResource;
use crate::lease::LeaseAuthority;
use crate::shard::ShardCoordinator;

fn body<T: DeserializeOwned>(json: &str) -> T {
    serde_json::from_str(json).unwrap_or_else(|error| panic!("{json}: {error}"))
}

/// An example of every request, with its path and its diagram label.
fn requests() -> Vec<(Request, &'static str, &'static str)> {
    let put = r#"{"op":{"type":"put","key":"k","value":5}}"#;
    let add = r#"{"op":{"type":"add","key":"k","amount":-2}}"#;
    let acquire = r#"{"holder":"A","ttl_ms":2000}"#;
    let legs = r#"{"legs":[{"account":"a","delta":-30},{"account":"b","delta":30}]}"#;
    let write = r#"{"lease":"orders","token":7,"key":"balance","value":95}"#;
    vec![
        (Request::Acquire(body(acquire)), "leases/acquire", "acquire for 2 s"),
        (
            Request::Renew(body(r#"{"holder":"A","token":7,"ttl_ms":2000}"#)),
            "leases/renew",
            "renew token 7",
        ),
        (Request::Leave(body(r#"{"request_id":"r1"}"#)), "leases/leave", "leave the queue"),
        (Request::Release(body(r#"{"token":7}"#)), "leases/release", "release token 7"),
        (
            Request::ForceRelease(body(r#"{"token":7,"reason":"stuck"}"#)),
            "leases/force-release",
            "force release of token 7",
        ),
        (
            Request::Claim(body(r#"{"lease":"orders","token":7}"#)),
            "resources/claim",
            "claim · token 7",
        ),
        (Request::Write(body(write)), "resources/write", "write balance = 95 · token 7"),
        (Request::Read(body(r#"{"key":"k"}"#)), "resources/read", "read k"),
        (
            Request::Read(body(r#"{"lease":"orders","token":7,"key":"k"}"#)),
            "resources/read",
            "read k · token 7",
        ),
        (Request::Select(body("{}")), "resources/select", "read"),
        (
            Request::Modify(body(
                r#"{"change":{"set":{"status":"paid"}},"lease":"orders","token":7}"#,
            )),
            "resources/modify",
            r#"write status = "paid" · token 7"#,
        ),
        (
            Request::Modify(body(r#"{"change":{"add":{"stock":-1}}}"#)),
            "resources/modify",
            "add stock -1",
        ),
        (Request::Apply(body(put)), "shards/apply", "put k = 5"),
        (Request::Apply(body(add)), "shards/apply", "add k + -2"),
        (
            Request::Work(body(r#"{"key":"k","n":10,"each_ms":100}"#)),
            "shards/work",
            "10 operations of 100 ms",
        ),
        (Request::Seal(body(r#"{"map_epoch":2}"#)), "shards/seal", "seal for epoch 2"),
        (Request::Open(body(r#"{"map_epoch":2}"#)), "shards/open", "open for epoch 2"),
        (Request::OpenAccount(body(r#"{"balance":100}"#)), "accounts/open", "open with $100"),
        (
            Request::ClaimAccount(body(r#"{"lease":"orders","token":7,"after_loss":1}"#)),
            "accounts/claim",
            "claim · token 7",
        ),
        (
            Request::ResolveHold(body(
                r#"{"transaction":"t1","decision":"abort","reason":"stuck"}"#,
            )),
            "accounts/resolve",
            "abort t1 manually",
        ),
        (
            Request::PrepareHold(body(r#"{"transaction":"t1","delta":-30}"#)),
            "accounts/prepare",
            "prepare t1 -30",
        ),
        (Request::CommitHold(body(r#"{"transaction":"t1"}"#)), "accounts/commit", "commit t1"),
        (Request::AbortHold(body(r#"{"transaction":"t1"}"#)), "accounts/abort", "abort t1"),
        (Request::Run(body(legs)), "transactions/run", "run a -30, b +30"),
        (Request::Recover(body("{}")), "transactions/recover", "recover"),
        (
            Request::ResolveLeg(body(r#"{"account":"a","decision":"commit","reason":"stuck"}"#)),
            "transactions/resolve",
            "commit a manually",
        ),
        (
            Request::WriteOff(body(r#"{"account":"a","reason":"its disk is lost"}"#)),
            "transactions/write-off",
            "write off a",
        ),
        (Request::Forget(body("{}")), "transactions/forget", "forget"),
        (
            Request::Lock(body(r#"{"value":"A-1","ttl_ms":2000}"#)),
            "servers/lock",
            "lock as A-1 for 2 s",
        ),
        (Request::Unlock(body(r#"{"value":"A-1"}"#)), "servers/unlock", "unlock as A-1"),
        (Request::ReadVotes(body(r#"{"transaction":"t1"}"#)), "acceptors/votes", "votes of t1"),
        (Request::GetLease(body(r#"{"name":"jobs"}"#)), "apiservers/get", "get jobs"),
        (Request::ListLeases(body("{}")), "apiservers/list", "list"),
        (
            Request::PutLease(body(r#"{"name":"jobs","spec":{"holderIdentity":"a"}}"#)),
            "apiservers/put",
            "put jobs: a",
        ),
        (Request::DeleteLease(body(r#"{"name":"jobs"}"#)), "apiservers/delete", "delete jobs"),
        (
            Request::Call(body(r#"{"action":"charge","amount":49,"idempotency_key":"invoice-7"}"#)),
            "providers/call",
            "charge $49 · key invoice-7",
        ),
        (
            Request::CreateDraft(body(r#"{"action":"charge","amount":49}"#)),
            "providers/create",
            "create draft: charge $49",
        ),
        (Request::ConfirmDraft(body(r#"{"draft":1}"#)), "providers/confirm", "confirm draft 1"),
        (Request::RetrieveDraft(body(r#"{"draft":1}"#)), "providers/retrieve", "retrieve draft 1"),
        (Request::CountEffects(body(r#"{"action":"email"}"#)), "providers/count", "count email"),
    ]
}

fn store_requests() -> Vec<(Request, &'static str, &'static str)> {
    let (end, key) = (r#"{"client":"A","transaction":1}"#, r#"{"key":"k"}"#);
    let select =
        r#"{"client":"A","statement":{"table":"t","action":{"select":{"locking":"wait"}}}}"#;
    let delete = r#"{"client":"A","statement":{"table":"t","action":"delete"}}"#;
    vec![
        (
            Request::CreateTables(body(r#"{"schema":{"tables":[]}}"#)),
            "databases/create",
            "CREATE TABLE",
        ),
        (Request::Begin(body(r#"{"client":"A"}"#)), "databases/begin", "BEGIN"),
        (Request::Query(body(select)), "databases/query", "SELECT t FOR UPDATE"),
        (Request::Execute(body(delete)), "databases/execute", "DELETE t"),
        (Request::Commit(body(end)), "databases/commit", "COMMIT"),
        (Request::Rollback(body(end)), "databases/rollback", "ROLLBACK"),
        (Request::Disconnect(body(r#"{"client":"A"}"#)), "databases/disconnect", "disconnect"),
        (Request::GetKey(body(key)), "caches/get", "GET k"),
        (
            Request::SetKey(body(r#"{"key":"k","value":"v","if_absent":true}"#)),
            "caches/set",
            "SET k NX",
        ),
        (Request::DeleteKey(body(key)), "caches/del", "DEL k"),
        (Request::IncrementKey(body(key)), "caches/incr", "INCR k"),
        (Request::ExpireKey(body(r#"{"key":"k","ttl_ms":5}"#)), "caches/expire", "EXPIRE k"),
        (Request::EvictKey(body(key)), "caches/evict", "EVICT k"),
    ]
}

#[test]
fn every_request_has_one_path_and_one_state_machine() {
    let requests = [requests(), store_requests()].concat();
    for (request, path, summary) in &requests {
        let operation = request.operation();
        assert_eq!(format!("{}/{}", request.kind().plural(), operation.as_str()), *path);
        assert_eq!(Operation::find(request.kind(), operation.as_str()), Some(operation));
        assert_eq!(request.summary(), *summary);
        for kind in ObjectKind::ALL {
            let is_taken = with_machine!(kind, M => M::input(request.clone()).is_some());
            assert_eq!(is_taken, kind == request.kind(), "{path}");
            with_machine!(kind, M => assert_eq!(M::KIND, kind));
        }
    }
    for operation in Operation::ALL {
        assert!(
            requests.iter().any(|(request, ..)| request.operation() == *operation),
            "{operation:?}"
        );
    }
}

#[test]
fn request_bodies_reject_unknown_fields() {
    for (request, path, _) in requests() {
        let mut json = serde_json::to_value(&request).expect("a request is JSON");
        assert_eq!(request.operation().deserialize(json.clone()).expect(path), request);
        json["no_such_field"] = 1.into();
        assert!(request.operation().deserialize(json).is_err(), "{path}");
    }
}

#[test]
fn every_reply_is_tagged_with_its_outcome() {
    let replies: Vec<Reply> = [
        r#"{"outcome":"granted","token":7,"ttl_ms":5,"expires_at_ms":9}"#,
        r#"{"outcome":"refused","holder":"A","remaining_ms":5}"#,
        r#"{"outcome":"queued","position":1}"#,
        r#"{"outcome":"timeout"}"#,
        r#"{"outcome":"lost","current_token":8}"#,
        r#"{"outcome":"released"}"#,
        r#"{"outcome":"not_holder","current_token":8}"#,
        r#"{"outcome":"conflict","request_id":"r"}"#,
        r#"{"outcome":"exhausted"}"#,
    ]
    .map(|json| LeaseAuthority::reply(body(json)))
    .into_iter()
    .chain(
        [
            r#"{"outcome":"claimed","token":7}"#,
            r#"{"outcome":"applied","version":1}"#,
            r#"{"outcome":"duplicate","first":{"version":1,"token":7}}"#,
            r#"{"outcome":"fenced","presented":7,"high_water_mark":8}"#,
            r#"{"outcome":"not_claimed","presented":7,"claimed":0}"#,
            r#"{"outcome":"gap","expected":2}"#,
            r#"{"outcome":"value","value":null,"version":0,"token":0}"#,
            r#"{"outcome":"conflict","write_id":"w"}"#,
            r#"{"outcome":"full","keys_max":64}"#,
        ]
        .map(|json| FencedResource::reply(body(json))),
    )
    .chain(
        [
            r#"{"outcome":"applied","seq":1,"value":5}"#,
            r#"{"outcome":"duplicate","seq":1}"#,
            r#"{"outcome":"conflict","op_id":"o"}"#,
            r#"{"outcome":"wrong_epoch","current":2}"#,
            r#"{"outcome":"sealed","map_epoch":2,"seq":1}"#,
            r#"{"outcome":"opened","map_epoch":2}"#,
            r#"{"outcome":"out_of_range","value":5,"min":-9,"max":9}"#,
            r#"{"outcome":"full","keys_max":64}"#,
        ]
        .map(|json| ShardCoordinator::reply(body(json))),
    )
    .chain(
        [
            r#"{"outcome":"opened","balance":100}"#,
            r#"{"outcome":"already","balance":100}"#,
            r#"{"outcome":"resolved","balance":70}"#,
            r#"{"outcome":"conflict","decision":"abort"}"#,
            r#"{"outcome":"unknown"}"#,
        ]
        .map(|json| Account::reply(body(json))),
    )
    .chain(
        [
            r#"{"outcome":"committed","n_pending":2}"#,
            r#"{"outcome":"aborted","reason":"insufficient_funds: a"}"#,
            r#"{"outcome":"in_doubt","age_ms":5}"#,
            r#"{"outcome":"conflict","difference":"it has 2 legs and the request has 3"}"#,
            r#"{"outcome":"refused","reason":"a has two legs: add them up"}"#,
            r#"{"outcome":"recovering","attempt":2}"#,
            r#"{"outcome":"resolving","account":"a"}"#,
            r#"{"outcome":"forgotten"}"#,
        ]
        .map(|json| TxnCoordinator::reply(body(json))),
    )
    .chain(
        [
            r#"{"outcome":"locked","ttl_ms":2000}"#,
            r#"{"outcome":"taken","remaining_ms":5}"#,
            r#"{"outcome":"unlocked"}"#,
            r#"{"outcome":"not_yours"}"#,
        ]
        .map(|json| LockServer::reply(body(json))),
    )
    .chain(
        [
            r#"{"outcome":"missing"}"#,
            r#"{"outcome":"exists"}"#,
            r#"{"outcome":"conflict","current":2}"#,
            r#"{"outcome":"version_needed"}"#,
        ]
        .map(|json| ApiServer::reply(body(json))),
    )
    .collect();
    for reply in replies {
        let json = serde_json::to_value(&reply).expect("a reply is JSON");
        assert_eq!(json["outcome"], reply.outcome(), "{json}");
        let first_word = reply.outcome().split('_').next().expect("a word");
        let summary = reply.summary();
        let is_value = reply.outcome() == "value";
        assert!(is_value || summary.starts_with(first_word), "{summary}");
        assert!(!summary.contains('_'), "{summary}");
    }
}

#[test]
fn fields_that_would_be_ignored_are_rejected() {
    let acquire = |more: &str| {
        Request::Acquire(body(&format!(r#"{{"holder":"A","ttl_ms":2000,"wait_ms":5{more}}}"#)))
    };
    let read = |more: &str| Request::Read(body(&format!(r#"{{"key":"k"{more}}}"#)));
    for (request, problem) in [
        (acquire(""), "`wait_ms` needs `request_id`"),
        (read(r#","token":1"#), "`token` needs `lease`"),
        (read(r#","lease":"orders""#), "`lease` needs `token`"),
        (Request::Claim(body(r#"{"lease":"orders","token":0}"#)), "`token` is 0"),
    ] {
        let found = request.problem().unwrap_or_else(|| panic!("{request:?}"));
        assert!(found.starts_with(problem), "{found}");
    }
    assert_eq!(acquire(r#","request_id":"r1""#).problem(), None);
    assert!(requests().iter().all(|(request, ..)| request.problem().is_none()));
}
