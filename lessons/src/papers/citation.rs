//! The two papers, and the URLs of the sources that cases cite.

use crate::papers::claim;

/// One of the papers that the course follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Paper {
    /// The prefix of its claim IDs, and of its sections in front matter.
    pub id: char,
    /// The short name used in citations.
    pub name: &'static str,
    /// The full title.
    pub title: &'static str,
    /// What it covers.
    pub topic: &'static str,
}

const fn paper(
    (id, title): (char, &'static str),
    name: &'static str,
    topic: &'static str,
) -> Paper {
    Paper { id, name, title, topic }
}

/// Both papers, in course order.
pub const PAPERS: [Paper; 2] = [
    paper(claim::PAPERS[0], "Leader paper", "leases, fencing tokens and shards"),
    paper(claim::PAPERS[1], "2PC paper", "two-phase commit and coordinator failures"),
];

/// Each source as citations spell it, with its URL.
const URLS: &[(&str, &str)] = &[
    ("RFC 9110 §13.1.1", "https://www.rfc-editor.org/rfc/rfc9110#section-13.1.1"),
    (
        "Burrows 2006",
        "https://static.googleusercontent.com/media/research.google.com/en//archive/chubby-osdi06.pdf",
    ),
    (
        "KIP-98",
        "https://cwiki.apache.org/confluence/display/KAFKA/KIP-98+-+Exactly+Once+Delivery+and+Transactional+Messaging",
    ),
    (
        "Durable Objects Storage API",
        "https://developers.cloudflare.com/durable-objects/api/sqlite-storage-api/",
    ),
    ("patroni/patroni#2787", "https://github.com/patroni/patroni/pull/2787"),
    ("redisson/redisson#3636", "https://github.com/redisson/redisson/issues/3636"),
    ("redisson/redisson#7272", "https://github.com/redisson/redisson/issues/7272"),
    ("kubernetes/kubernetes#23731", "https://github.com/kubernetes/kubernetes/issues/23731"),
    ("cilium/cilium#42920", "https://github.com/cilium/cilium/pull/42920"),
    ("lukas-krecan/ShedLock#132", "https://github.com/lukas-krecan/ShedLock/issues/132"),
    ("Netflix/curator#3", "https://github.com/Netflix/curator/issues/3"),
    (
        "awslabs/amazon-dynamodb-lock-client#1",
        "https://github.com/awslabs/amazon-dynamodb-lock-client/issues/1",
    ),
    (
        "awslabs/amazon-dynamodb-lock-client#62",
        "https://github.com/awslabs/amazon-dynamodb-lock-client/issues/62",
    ),
    ("OptimalBits/bull#1416", "https://github.com/OptimalBits/bull/issues/1416"),
    ("hashicorp/vault#23013", "https://github.com/hashicorp/vault/pull/23013"),
    ("cockroachdb/cockroach#103817", "https://github.com/cockroachdb/cockroach/issues/103817"),
    ("cockroachdb/cockroach#46596", "https://github.com/cockroachdb/cockroach/issues/46596"),
    ("apache/flink#16941", "https://github.com/apache/flink/pull/16941"),
    ("pravega/flink-connectors#5", "https://github.com/pravega/flink-connectors/issues/5"),
    ("apache/flink#4910", "https://github.com/apache/flink/pull/4910"),
    ("JSONbored/metagraphed#10729", "https://github.com/JSONbored/metagraphed/issues/10729"),
    ("citusdata/citus#3780", "https://github.com/citusdata/citus/issues/3780"),
    ("apache/incubator-seata#4969", "https://github.com/apache/incubator-seata/issues/4969"),
    ("apache/incubator-seata#3220", "https://github.com/apache/incubator-seata/issues/3220"),
    ("apache/incubator-seata#3558", "https://github.com/apache/incubator-seata/issues/3558"),
    ("greenplum-db/gpdb#10987", "https://github.com/greenplum-db/gpdb/pull/10987"),
    (
        "atomikos/transactions-essentials#153",
        "https://github.com/atomikos/transactions-essentials/issues/153",
    ),
    ("quarkusio/quarkus#4765", "https://github.com/quarkusio/quarkus/issues/4765"),
    ("pingcap/tidb#33641", "https://github.com/pingcap/tidb/issues/33641"),
    ("pingcap/tidb#42937", "https://github.com/pingcap/tidb/issues/42937"),
    ("apache/kafka#12392", "https://github.com/apache/kafka/pull/12392"),
    ("apache/kafka#8549", "https://github.com/apache/kafka/pull/8549"),
    ("kubernetes/kubernetes#125761", "https://github.com/kubernetes/kubernetes/issues/125761"),
    ("samcook/RedLock.net#68", "https://github.com/samcook/RedLock.net/issues/68"),
    ("hashicorp/terraform#19296", "https://github.com/hashicorp/terraform/issues/19296"),
    ("python-zk/kazoo#42", "https://github.com/python-zk/kazoo/issues/42"),
    ("micro-fan/aiozk#28", "https://github.com/micro-fan/aiozk/pull/28"),
    ("etcd-io/etcd#10254", "https://github.com/etcd-io/etcd/issues/10254"),
    ("etcd-io/etcd#3504", "https://github.com/etcd-io/etcd/issues/3504"),
    ("mongodb/mongo#1652", "https://github.com/mongodb/mongo/pull/1652"),
    ("yugabyte/yugabyte-db#10628", "https://github.com/yugabyte/yugabyte-db/issues/10628"),
    ("cockroachdb/docs#7679", "https://github.com/cockroachdb/docs/issues/7679"),
    ("apache/kafka#7878", "https://github.com/apache/kafka/pull/7878"),
    ("confluentinc/librdkafka#3272", "https://github.com/confluentinc/librdkafka/pull/3272"),
    ("apache/hudi#14373", "https://github.com/apache/hudi/issues/14373"),
    ("awslabs/git-remote-s3#66", "https://github.com/awslabs/git-remote-s3/pull/66"),
];

/// Groups citations such as `L §3` by paper, with the sections joined: `§3, §5`.
pub fn by_paper(citations: &[String]) -> Vec<(Paper, String)> {
    let cited = |paper: Paper| {
        let sections = citations.iter().filter_map(|citation| citation.strip_prefix(paper.id));
        let sections: Vec<_> = sections.map(str::trim).collect();
        (!sections.is_empty()).then(|| (paper, sections.join(", ")))
    };
    PAPERS.into_iter().filter_map(cited).collect()
}

/// Splits a citation into parts. A part that names a known source comes with its URL.
pub fn split(mut text: &str) -> Vec<(&str, Option<&'static str>)> {
    let mut parts = Vec::new();
    while let Some((at, name, url)) =
        URLS.iter().filter_map(|(name, url)| Some((text.find(name)?, *name, *url))).min()
    {
        parts.extend([(&text[..at], None), (name, Some(url))]);
        text = &text[at + name.len()..];
    }
    parts.push((text, None));
    parts.retain(|(part, _)| !part.is_empty());
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sections_are_grouped_by_paper() {
        let cited = ["C §1", "L §3", "L §5"].map(String::from);
        assert_eq!(by_paper(&cited), [(PAPERS[0], "§3, §5".into()), (PAPERS[1], "§1".into())]);
    }

    #[test]
    fn each_source_links_to_its_own_url() {
        for (name, url) in URLS {
            assert_eq!(
                split(&format!("see {name}; x")),
                [("see ", None), (*name, Some(*url)), ("; x", None)]
            );
        }
    }
}
