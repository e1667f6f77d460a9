// A room's WebSocket client, for tests.

import { once } from "node:events";

import WebSocket from "ws";

const TIMEOUT_MS = 30_000;

/** Joins a room. The client has the last message of each type as a field, such as `room`. */
export async function joinRoom(url, code, greeting = {}) {
  const socket = new WebSocket(`${url.replace("http", "ws")}/api/rooms/${code}/socket`);
  const client = {
    send: (message) => socket.send(JSON.stringify(message)),
    close: () => socket.terminate(),
    /** Stops reading, and leaves the connection open. */
    stall: () => socket.pause(),
    /** Waits for a message that makes `condition` truthy, and returns its value. */
    async until(condition) {
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      while (!condition(client)) await once(socket, "message", { signal });
      return condition(client);
    },
    /** Sends a message and returns the next one of this type. */
    ask(message, type) {
      delete client[type];
      client.send(message);
      return client.until(() => client[type]);
    },
    go(to) {
      const { visit } = client.room.workshop;
      client.send({ go: { visit, to } });
      return client.until(({ room }) => room.workshop.visit > visit);
    },
    /** Opens the position's lesson, if necessary, and waits until the room is at the position. */
    async show(position) {
      if (!isAtLesson(client.room, position)) await client.go({ lesson: position.lesson });
      client.send(report(client.room, position));
      // The room handles a connection's messages in order.
      await client.ask({ sync: 1 }, "synced");
    },
  };
  socket.on("message", (text) => Object.assign(client, JSON.parse(text)));
  await once(socket, "open");
  await client.ask(greeting, "room");
  return client;
}

export const questionStop = (title, answers = ["Yes", "No"]) => ({
  title,
  content: { question: { answers, correct: 0 } },
});

export const isAtLesson = (room, { lesson }) => room.workshop.stop?.content.lesson === lesson;

/** The message that reports the presenter's position in the room's current lesson. */
export const report = (room, shown) => ({
  report: { visit: room.workshop.visit, bookmark: { shown, lab: null, is_running: false } },
});

/** The message that votes in the room's current round. */
export const cast = (room, answer) => ({ cast: { round: room.workshop.round, answer } });
