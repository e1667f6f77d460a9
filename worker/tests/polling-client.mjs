// An attendee who talks to a room over HTTP long polling.

import assert from "node:assert/strict";

import { report } from "./room-client.mjs";
import { call } from "./support.mjs";

export class PollingClient {
  /** Every message received. The latest of each type is also a field, such as `room` or `seated`. */
  received = [];

  static async join(server, code, greeting = {}) {
    const client = new PollingClient(server, `/api/rooms/${code}/messages`);
    const batch = client.#take(await client.request("POST", "", greeting));
    client.path += `?connection=${batch.connection}`;
    return client;
  }

  constructor(server, path) {
    this.server = server;
    this.path = path;
  }

  async request(method, query, message) {
    const response = await call(this.server, method, this.path + query, JSON.stringify(message));
    assert.equal(response.status, 200, response.text);
    return response.body;
  }

  send(message, seq) {
    return this.request("POST", seq ? `&seq=${seq}` : "", message);
  }

  async poll(waitMs = 25_000) {
    return this.#take(await this.request("GET", `&after=${this.after}&wait_ms=${waitMs}`));
  }

  /** Polls until `isMet` accepts the room's state. */
  async until(isMet) {
    while (!isMet(this.room)) {
      assert.notDeepEqual((await this.poll()).messages, [], `waiting for ${isMet}`);
    }
  }

  /** Opens the position's lesson, and reports the position. */
  async show(position) {
    const { visit } = this.room.workshop;
    await this.send({ go: { visit, to: { lesson: position.lesson } } });
    await this.until((room) => room.workshop.visit > visit);
    await this.send(report(this.room, position));
  }

  leave() {
    return this.request("DELETE", "");
  }

  #take(batch) {
    const messages = batch.messages.map((text) => JSON.parse(text));
    this.received.push(...messages);
    Object.assign(this, ...messages, { after: batch.next_after, closeCode: batch.close_code });
    return batch;
  }
}
