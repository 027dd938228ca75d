// Input methods, as for Japanese: Enter, Escape and the arrows choose among their candidates.

/** Safari ends the composition before it reports the last key, which only this code gives away. */
const IME_KEY_CODE = 229;

export const isForIme = (event: { isComposing: boolean; keyCode: number }): boolean =>
  event.isComposing || event.keyCode === IME_KEY_CODE;
