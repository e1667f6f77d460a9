//! The events that the WebSocket and polling transports report to their owner.

/// How a polling loop ended: with the server's close code, or `None` after a failed request.
pub(crate) type Closed = Option<u16>;

/// What either transport reports.
pub(super) enum TransportEvent<'a> {
    /// The transport works, and has delivered any backlog.
    Open,
    /// Polling is paused, or is still reading a backlog.
    Behind,
    Message(&'a str),
    Closed(Closed),
}

pub(super) type Listener = Box<dyn Fn(TransportEvent<'_>)>;
