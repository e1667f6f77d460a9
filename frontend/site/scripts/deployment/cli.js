// Points the page's CLI commands at the origin that the visitor used, because one site can have several.
// cli/site/page.mjs adds this script to a site that offers the CLI as a download.

const command = document.getElementById("cli-download")?.dataset.command?.replace("ORIGIN", () => location.origin);
if (command) for (const element of document.querySelectorAll(".cli-command")) element.textContent = command;
