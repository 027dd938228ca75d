// Vitest closes the window after each file. happy-dom refuses, since no script has opened it, and prints a warning.
window.close = () => undefined;
