// Logs in to Cloudflare and selects an account.

import { refuse } from "../refuse.mjs";
import { NPX } from "../shell.mjs";
import { Account } from "./account.mjs";
import { Api, ApiError, TOKEN_ADVICE } from "./api.mjs";
import { prompt } from "./prompt.mjs";
import { query, wrangler } from "./wrangler.mjs";

/** Returns the user's account, prompting for a login if needed. */
export async function logIn() {
  const account = await currentAccount();
  if (account) return account;
  if (!process.stdin.isTTY) {
    refuse("You are not logged in to Cloudflare. Run this in an interactive terminal, or set CLOUDFLARE_API_TOKEN.");
  }
  wrangler(["login", ...(hasBrowser() ? [] : ["--device"])]);
  return (
    (await currentAccount()) ??
    refuse(
      "Cloudflare login failed. To create a free account, visit https://dash.cloudflare.com/sign-up\n" +
        `If no browser opened, log in from another device first: ${NPX} wrangler login --device`,
    )
  );
}

/**
 * Prints and returns the user's account, or returns undefined if they are not logged in.
 *
 * A forgotten login or variable can select an account without a question, so every command names it first.
 */
export async function currentAccount() {
  const token = process.env.CLOUDFLARE_API_TOKEN;
  // `fetch` strips surrounding whitespace. It rejects an invalid header with an error that quotes the token.
  if (token && !/^[ \t]*[!-~]+[ \t\r\n]*$/.test(token)) {
    refuse("Invalid CLOUDFLARE_API_TOKEN: it has a space, a line break or a non-ASCII character. Copy it again.");
  }
  const login = token ? { token } : query(["auth", "token"]).json;
  if (!login) return undefined;
  const api = new Api(
    login.token ? { authorization: `Bearer ${login.token}` } : { "x-auth-key": login.key, "x-auth-email": login.email },
  );
  const givenId = process.env.CLOUDFLARE_ACCOUNT_ID;
  const accounts = await api.list("/accounts").catch((error) => {
    // With a given ID, the list supplies only the name, which a token can deploy without.
    if (givenId && error instanceof ApiError && error.isDenied) return [];
    if (!token || !(error instanceof ApiError)) throw error;
    const [cause] = error.message.split("\n");
    refuse(`Could not log in with CLOUDFLARE_API_TOKEN: ${cause} If it is invalid or expired, create ${TOKEN_ADVICE}`);
  });
  const id = givenId || (await chooseAccount(accounts));
  const name = accounts.find((account) => account.id === id)?.name;
  const label = name ? `${name} (ID ${id})` : `ID ${id} (Cloudflare did not return its name)`;
  console.log(`Cloudflare account: ${label}${givenId ? ", from CLOUDFLARE_ACCOUNT_ID" : ""}`);
  return new Account(api, id);
}

/** Whether the user would see a browser that opens on this computer. */
function hasBrowser() {
  const { SSH_CONNECTION, CODESPACES, DISPLAY, WAYLAND_DISPLAY } = process.env;
  return !SSH_CONNECTION && !CODESPACES && (process.platform !== "linux" || Boolean(DISPLAY ?? WAYLAND_DISPLAY));
}

/** @param {{ id: string, name: string }[]} accounts */
async function chooseAccount(accounts) {
  if (accounts.length === 1) return accounts[0].id;
  const list = accounts.map(({ id, name }, index) => `  ${index + 1}  ${name}  ${id}`).join("\n");
  if (!process.stdin.isTTY || accounts.length === 0)
    refuse(`Set CLOUDFLARE_ACCOUNT_ID to the account to use:\n${list}`);
  const number = await prompt(`Your accounts:\n${list}\nAccount number: `);
  return (
    accounts[Number(number) - 1]?.id ??
    refuse(`Invalid choice "${number}". Enter a number from 1 to ${accounts.length}.`)
  );
}
