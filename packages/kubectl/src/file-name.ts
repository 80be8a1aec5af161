/**
 * Makes a file name valid that contains the name of an object, such as the role `system:viewer`. On Windows, a colon
 * would select a hidden stream of another file, and a backslash another folder.
 */
export function escapeFileName(name: string, platform = process.platform): string {
  if (platform !== 'win32') return name;
  return name.replace(/[<>:"/\\|?*\p{Cc}]/gu, (one) => `%${one.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
