//! A key's name never makes two objects one.

use crate::support::assert_met;

const STORES: &str = "clients A\nresource db cache\nstep one One\n\
    A write db n=1\nA write db n=2\nA write cache n=7\nA read db n\nA read cache n\n";

#[test]
fn a_conditional_write_compares_the_version_from_its_own_resource() {
    assert_met(&format!("{STORES}A write db n=3 if=read\n-> applied"));
    assert_met(&format!("{STORES}A write cache n=8\nA write cache n=9 if=read\n-> changed"));
}

#[test]
fn an_addition_starts_from_the_value_in_its_own_resource() {
    assert_met(&format!("{STORES}A apply db n+=10 id=k\nexpect db.n=12"));
}

#[test]
fn two_shards_share_a_key_only_under_a_shard_map() {
    let header = "clients A\nshard a b\nrules a published\nrules b published\nstep one One\n";
    let writes = "A apply a balance=100\nA apply b balance=100\nA apply a balance-=30\n";
    assert_met(&format!("{header}{writes}expect all invariants hold"));
    assert_met(&format!("{header}A open a epoch=1\n{writes}expect broken one_shard_per_key"));
}
