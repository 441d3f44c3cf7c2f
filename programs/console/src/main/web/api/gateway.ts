import { signal } from '../signals';
import { toBase64 } from './bytes';

/**
 * Requests to the JSON API of the member that served the page. The token is sent in a header and stored
 * until the tab is closed.
 */

const TOKEN = 'althing.token';
const USER = 'althing.user';
const IS_SESSION = 'althing.isSession';
/** The codes of gRPC and HTTP. */
const UNAUTHENTICATED = [16, 401];
const UNAVAILABLE = [14, 503];
const PATIENCE_MILLIS = 15_000;
/** How many refused requests wait for a new login. Further ones fail. */
const WAITING_MAX = 100;
const ACCESS_TOKEN = /^althing_[0-9a-f]{64}$/;

/** With this name, the members do not take the console for an application. */
export const APPLICATION = 'althing-console';

export const user = signal<string>(sessionStorage.getItem(USER) ?? '');

/** Whether the cluster requires a login. */
export const isLoginNeeded = signal(false);

let token = sessionStorage.getItem(TOKEN) ?? '';

/** Logs in again without the person; null unless the login has only a token of a few minutes. */
let renew: (() => Promise<void>) | null = null;
let renewal: Promise<void> | null = null;

const waiting: (() => void)[] = [];

/** An error response of the member. */
export class Refusal extends Error {
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
  }

  get isDenied(): boolean {
    return this.code === 7;
  }

  /** Whether the failure is temporary. */
  get isPassing(): boolean {
    return UNAVAILABLE.includes(this.code);
  }
}

/** There was no response. */
export class Silence extends Error {}

function wantsLogin(refusal: Refusal): boolean {
  return UNAUTHENTICATED.includes(refusal.code) || /user name is empty|invalid auth token/.test(refusal.message);
}

function headers(authorization: string): Record<string, string> {
  const base = { 'content-type': 'application/json', 'althing-application': APPLICATION };
  return authorization ? { ...base, authorization } : base;
}

/** A message of the native API as a request: any field may be left out. */
export type Request<T> = T extends Uint8Array ? T
  : T extends readonly (infer Element)[] ? readonly Request<Element>[]
  : T extends object ? { readonly [Field in keyof T]?: Request<T[Field]> }
  : T;

function inBase64(_name: string, value: unknown): unknown {
  return value instanceof Uint8Array ? toBase64(value) : value;
}

async function post(path: string, body: unknown, authorization: string, stop?: AbortSignal): Promise<Response> {
  let response: Response;
  try {
    response = await fetch(path, {
      method: 'POST',
      headers: headers(authorization),
      body: typeof body === 'string' ? body : JSON.stringify(body, inBase64),
      signal: stop ?? AbortSignal.timeout(PATIENCE_MILLIS),
      credentials: 'omit',
      cache: 'no-store',
    });
  } catch (cause) {
    throw new Silence(cause instanceof Error ? cause.message : String(cause));
  }
  if (!response.ok) throw await refusalOf(response);
  return response;
}

/**
 * Sends a request with the token. If the login has ended, the request waits until the same user has logged in
 * again. So the page sees no failure, and keeps its unsaved input.
 */
async function send(path: string, body: unknown, stop?: AbortSignal): Promise<Response> {
  const sender = user.peek();
  for (let isFirst = true; ; isFirst = false) {
    const used = token;
    try {
      return await post(path, body, used, stop);
    } catch (error) {
      if (!(error instanceof Refusal && wantsLogin(error))) throw error;
      if (token === used && isFirst && renew) await (renewal ??= renew().finally(() => (renewal = null)));
      if (token === used) {
        isLoginNeeded.value = true;
        if (!sender || waiting.length >= WAITING_MAX) throw error;
        await new Promise<void>((resume) => waiting.push(resume));
      }
      if (user.peek() !== sender) throw error;
    }
  }
}

/** Sends a request that is part of a login or a logout, and so must not wait for a login. */
export async function askOnce<T>(path: string, body: unknown = {}, authorization = ''): Promise<T> {
  return (await (await post(path, body, authorization)).json()) as T;
}

/** Reports a refusal that may mean that a login is needed. */
export function noticed(refusal: Refusal): void {
  if (wantsLogin(refusal)) {
    isLoginNeeded.value = true;
  }
}

/** The token for connections without headers; empty without a login. */
export function credential(): string {
  return token;
}

async function refusalOf(response: Response): Promise<Refusal> {
  const text = await response.text().catch(() => '');
  try {
    const error = JSON.parse(text) as { code?: number; message?: string };
    return new Refusal(error.code ?? response.status, error.message ?? text);
  } catch {
    return new Refusal(response.status, text.trim() || `HTTP ${response.status}`);
  }
}

/** Sends a request and returns the response. */
export async function ask<T>(path: string, body: unknown = {}): Promise<T> {
  const response = await send(path, body);
  try {
    return (await response.json()) as T;
  } catch (cause) {
    throw new Silence(cause instanceof Error ? cause.message : String(cause));
  }
}

export async function askText(path: string, body: unknown): Promise<string> {
  return (await send(path, body)).text();
}

/**
 * Reads a streaming response line by line, until it ends or is cancelled.
 *
 * @param take returns false to end the stream
 */
export async function follow<T>(
  path: string,
  body: unknown,
  take: (result: T) => boolean | void,
  stop: AbortSignal,
): Promise<void> {
  const response = await send(path, body, stop);
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  if (!reader) {
    return;
  }
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read();
    if (done) {
      return;
    }
    const lines = (rest + value).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      const message = JSON.parse(line) as { result?: T; error?: { code: number; message: string } };
      if (message.error) {
        throw new Refusal(message.error.code, message.error.message);
      }
      if (message.result && take(message.result) === false) {
        await reader.cancel();
        return;
      }
    }
  }
}

/**
 * Logs in, and exchanges the short token for a session, as `ctl login` does. A session can be listed and revoked,
 * and ends with the password. A cluster that takes no writes cannot create one. Then the password stays in
 * memory, never in storage, and the login is repeated whenever its token expires.
 */
export async function login(name: string, password: string): Promise<void> {
  const short = (await askOnce<{ token: string }>('/v3/auth/authenticate', { name, password })).token;
  if (ACCESS_TOKEN.test(password)) return adopt(name, password, false);
  try {
    const session = await askOnce<{ secret: string }>('/althing/v1/logins/create-token', { session: true }, short);
    adopt(name, session.secret, true);
  } catch {
    adopt(name, short, false);
    renew = () => login(name, password).catch((error: unknown) => {
      if (!(error instanceof Refusal) || error.isPassing) throw error;
      renew = null;
    });
  }
}

/** Keeps the token of a login for the next requests, and repeats those that wait for it. */
export function adopt(name: string, fresh: string, isSession: boolean): void {
  renew = null;
  token = fresh;
  user.value = name;
  sessionStorage.setItem(TOKEN, token);
  sessionStorage.setItem(USER, name);
  sessionStorage.setItem(IS_SESSION, String(isSession));
  isLoginNeeded.value = false;
  for (const resume of waiting.splice(0)) resume();
}

/** Ends the session at the cluster too, if the login is one. A token for programs stays valid. */
export async function logout(): Promise<void> {
  renew = null;
  if (sessionStorage.getItem(IS_SESSION) !== 'false') {
    // If the session has ended already, or the cluster is unavailable, the tab forgets it anyway.
    await askOnce('/althing/v1/logins/revoke-token', {}, token).catch(() => undefined);
  }
  token = '';
  user.value = '';
  sessionStorage.removeItem(TOKEN);
  sessionStorage.removeItem(USER);
}

/** Returns a readable reason for a failure. */
export function reason(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
