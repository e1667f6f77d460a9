// A room with a scripted presenter, for tests that need only the attendee's page.

import { PollingClient } from "../../worker/tests/polling-client.mjs";
import { Lab, call } from "../../worker/tests/support.mjs";

/** A running server, in the form that the Worker's test helpers take. */
export const serverAt = (url) => ({ url, fetch: (path, init) => fetch(url + path, init) });

/** Opens a room at the first question of "The paused holder", whose second answer is "It stores $95". */
export async function roomAtQuestion(server) {
  const { code, key } = (await call(server, "POST", "/api/rooms")).body;
  const lab = await Lab.create(server);
  const { view } = await lab.inspect();
  const presenter = await PollingClient.join(server, code, { key });
  const question = { id: "wakes", n_answers: 4 };
  await presenter.send({ show: { lesson: "the-paused-holder", variant: "unguarded", step: 4, view, question } });
  return {
    code,
    lab,
    inspect: async () => (await call(server, "GET", `/api/rooms/${code}`)).body,
    /** Returns the number of votes for each answer. */
    async closeVoting() {
      const rejoined = await PollingClient.join(server, code, { key, secret: presenter.seated.secret, is_mine: true });
      await rejoined.send("close");
      await rejoined.until((room) => room.poll.split);
      return rejoined.room.poll.split;
    },
  };
}
