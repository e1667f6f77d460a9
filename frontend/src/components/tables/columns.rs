//! Tooltips for the columns of the objects' tables.

/// Describes a column. Returns `None` if its name is self-explanatory.
pub(super) fn description(column: &str) -> Option<&'static str> {
    Some(match column {
        "acked" => "Whether this participant has acknowledged the decision.",
        "attempts" => "The number of attempts the coordinator has made.",
        "by_hand" => "An operator's heuristic decision.",
        "claimed" => "The token of the latest claim, or 0 if there is none.",
        "delta" => "The amount added to the balance.",
        "expires_at_ms" => "When the lease expires, by this object's clock.",
        "fence" => "The coordinator's epoch. Older epochs are rejected.",
        "high_water_mark" => "The highest fencing token accepted so far.",
        "inquire_at_ms" => "When the participant will next ask for the outcome.",
        "leg" => "One participant's part of a transaction.",
        "lost" => "Set if the object lost its storage and has not been reinitialized.",
        "map_epoch" => "The version of the shard map that this shard uses.",
        "max_seen_ms" => {
            "The highest clock reading so far. A lower reading means the clock was set back."
        }
        "missing" => {
            "On the last attempt, the participant was unreachable or did not know the \
             transaction."
        }
        "mixed" => "Whether the participant's outcome differs from the decision.",
        "n_inquiries" => "How many times the participant has asked for the outcome.",
        "n_losses" => "How many times this object has lost its storage.",
        "next_attempt_at_ms" => {
            "When the alarm will start the next attempt. Empty if no alarm is set."
        }
        "next_seq" => "The sequence number required on the holder's next write.",
        "nonce" => "Distinguishes processes that share a name.",
        "number" => "The last sequence number assigned to an operation.",
        "over" => "The version that a pending write to an external store is meant to replace.",
        "phase" => "The transaction's current phase.",
        "scope" => "The lease or key that this fence covers.",
        "sealed" => "Whether the shard has stopped serving because its keys moved.",
        "since_ms" => "When this state began, by this object's clock.",
        "token" => "The grant's fencing token.",
        "version" => "How many times the key has been written.",
        "written_off" => "The operator's reason for writing off this participant.",
        _ => return None,
    })
}
