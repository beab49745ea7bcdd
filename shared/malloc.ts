/** The setting of glibc's allocator for skepd and the manager. */

/**
 * This is glibc's default, and setting it keeps glibc from raising it. Otherwise, once a large
 * block was freed, each thread keeps twice that size of free memory. glibc reads the variable when
 * a process starts, so the systemd unit and the image set it too.
 */
export const MALLOC_ENV: Readonly<Record<string, string>> = { MALLOC_TRIM_THRESHOLD_: "131072" };
