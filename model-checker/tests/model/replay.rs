//! Replays the model checker's schedules in the full simulator and checks that the results match.

mod cause;
mod lease;
mod playing;
mod schedules;
mod nonblocking;
mod transfer;
mod violations;
