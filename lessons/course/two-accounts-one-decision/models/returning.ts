import { account, clients, faults, row, rule } from "fencepost";

const alice = account(100);
const bob = account(100);
const log = row({ decision: null as string | null, done: false });
const ID = "tx-1";

async function transfer() {
  const old = await log.read();
  if (old.decision !== null) return;
  let decision = "commit";
  try {
    await alice.prepare(ID, -30);
    await bob.prepare(ID, 30);
  } catch {
    decision = "abort";
  }
  await log.write({ decision });
  if (decision === "commit") {
    await alice.commit(ID);
    await bob.commit(ID);
  } else {
    await alice.abort(ID);
    await bob.abort(ID);
  }
  await log.write({ done: true });
}

clients({ Coordinator: transfer });
faults(["lost-message", "crash"]);
rule("The accounts agree", () => alice.balance + bob.balance === 200, {
  when: () => alice.inDoubt + bob.inDoubt === 0,
});
rule("Bob is paid at most once", () => bob.balance <= 130);
rule("No account stays in doubt", () => alice.inDoubt + bob.inDoubt === 0, { atEnd: true });
