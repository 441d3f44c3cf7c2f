/** The browser objects that the sources need when they are loaded. */
const kept = { getItem: () => null, setItem: () => undefined, removeItem: () => undefined };
Object.assign(globalThis, { sessionStorage: kept, localStorage: kept });
Object.assign(globalThis, { document: { documentElement: {} } });
Object.defineProperty(globalThis, 'navigator', { value: { language: 'en' } });
