// Writes commands for the user to paste: into a POSIX shell, or on Windows into PowerShell.

/**
 * Quotes an argument. The Windows form also works in cmd.exe, unless the argument has one of `"$%` or a backtick.
 *
 * @param {string} word
 * @param {NodeJS.Platform} platform
 */
export function quote(word, platform = process.platform) {
  if (platform !== "win32") return /^[\w./-][\w@+=:,./-]*$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  // PowerShell splits an unquoted option such as -Da.b.
  if (/^[\w+=:./\\-]+$/.test(word) && !/^-[^-].*[.:]/.test(word)) return word;
  // PowerShell hands the text to npx.cmd unescaped, so this first applies the C runtime's rules.
  const escaped = word.replace(/(\\*)"/g, '$1$1""').replace(/\\+$/, /\s/.test(word) ? "$&$&" : "$&");
  return /["$`]/.test(word) ? `'${escaped.replaceAll("'", "''")}'` : `"${escaped}"`;
}

/**
 * Quotes a path, so that it cannot be taken for an option.
 *
 * @param {string} path
 */
export const quotePath = (path) => quote(path.startsWith("-") ? `./${path}` : path);

// Without the extension, PowerShell picks npm.ps1 or npx.ps1, which its default execution policy blocks.
const EXTENSION = process.platform === "win32" ? ".cmd" : "";
export const NPM = `npm${EXTENSION}`;
export const NPX = `npx${EXTENSION}`;
