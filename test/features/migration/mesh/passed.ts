/** The trial's last line on the machine's console, which is its only way out. */
export const PASSED = "The ports went to Skep and back.";
