// @ts-check
// What both pages need when the dashboard requires a token.

export const TOKEN_REFUSED = "The dashboard has refused the token. Reload the page to log in again.";

/** Asks the server to refuse a wrong token without a login prompt, which would hold up the request. */
export const WITHOUT_PROMPT = { "X-Requested-With": "fetch" };

/**
 * Opens the page again without the user name and token in its address, from which browsers refuse to fetch.
 * They remember the login. Never resolves if the page is being replaced.
 */
export async function dropTokenFromAddress() {
  const address = new URL(document.baseURI);
  if (!address.username && !address.password) return;
  address.username = address.password = "";
  location.replace(address);
  await new Promise(() => {});
}
