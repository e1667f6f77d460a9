// Records `scenarios.jsonl` from an empty kube-apiserver. The current file is from version 1.34.3.
//
//   NODE_EXTRA_CA_CERTS=apiserver.crt node record.mjs https://127.0.0.1:6443 TOKEN > scenarios.jsonl

import { SCENARIOS, play } from "./scenarios.mjs";

const [, , server, token] = process.argv;
for (const scenario of Object.keys(SCENARIOS)) {
  const responses = await play(scenario, server, { authorization: `Bearer ${token}` });
  for (const response of responses) console.log(JSON.stringify({ scenario, ...response }));
}
