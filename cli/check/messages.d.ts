// The messages between the checker and its driver. `cli/checker/src/runtime.rs` documents them.

export type Request = { method: string; argument: unknown };
export type Response = { returned: unknown } | { threw: string };
export type Table = { name: string; columns: string[]; rows: unknown[][] };

export type Input =
  | { type: "start"; seed: number; methods: string[] }
  | { type: "request"; call: number; request: Request }
  | { type: "response"; handle: number; response: Response | null }
  | { type: "timer"; handle: number }
  | { type: "alarm"; retry_count: number };

export type Output =
  | { type: "response"; call: number; response: Response }
  | { type: "request"; handle: number; account: string; request: Request }
  | { type: "set_timer"; handle: number; delay: number; is_internal?: boolean }
  | { type: "clear_timer"; handle: number }
  | { type: "alarm_finished"; error: string | null }
  | { type: "log"; text: string }
  | { type: "caught"; error: string }
  | { type: "aborted" | "invalid"; reason: string };

export type TurnCommand = { type: "turn"; input: Input; clock: number; is_recorded: boolean };
export type Command =
  TurnCommand | { type: "reset"; name: string } | { type: "crash" | "hibernate" } | { type: "report"; report: Report };

export type Event = {
  at_ms: number;
  node: string;
  kind: string;
  label: string;
  text: string;
  message?: number;
  tables?: Table[];
};
export type Failure = { invariant: string; violation: string; events: Event[] };

export type Update =
  | { type: "progress"; case: string; done: number; total: number }
  | { type: "case_passed"; case: string; schedules: number }
  | { type: "shrinking" };
export type Verdict =
  | { type: "survived" }
  | { type: "failed"; case: string; failure: Failure }
  | { type: "inconclusive"; case: string; reason: string };
export type Report = Update | Verdict | { type: "invalid"; reason: string };
