// A room with a scripted presenter, for tests that need only the attendee's page.

import { PollingClient } from "../../worker/tests/polling-client.mjs";
import { Lab, call } from "../../worker/tests/support.mjs";
import { STALE_WRITE } from "./published.mjs";

/** A running server, in the form that the Worker's test helpers take. */
export const serverAt = (url) => ({ url, fetch: (path, init) => fetch(url + path, init) });

/** The totals after one vote for the right answer. */
export const ONE_RIGHT_VOTE = STALE_WRITE.question.answers.map((answer) =>
  Number(answer === STALE_WRITE.question.right),
);

/** Opens a room at the question of `STALE_WRITE`. */
export async function roomAtQuestion(server) {
  const { code, key } = (await call(server, "POST", "/api/rooms")).body;
  const lab = await Lab.create(server);
  const { view } = await lab.inspect();
  const presenter = await PollingClient.join(server, code, { key });
  const { slug: lesson, variant, position: step } = STALE_WRITE;
  const question = { id: STALE_WRITE.question.id, n_answers: STALE_WRITE.question.answers.length };
  await presenter.show({ lesson, variant, step, view, question });
  return {
    code,
    lab,
    inspect: async () => (await call(server, "GET", `/api/rooms/${code}`)).body,
    /** Returns the number of votes for each answer. */
    async closeVoting() {
      const rejoined = await PollingClient.join(server, code, { key, secret: presenter.seated.secret, is_mine: true });
      await rejoined.send({ close_round: rejoined.room.workshop.round });
      await rejoined.until((room) => room.poll.split);
      return rejoined.room.poll.split;
    },
  };
}
