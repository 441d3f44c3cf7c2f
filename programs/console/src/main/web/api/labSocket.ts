import { credential, noticed, Refusal } from './gateway';
import type { StartRequest, ContinueRequest } from './lab';
import type { CompareRequest } from './models';

/**
 * The WebSocket connection to the page's simulated cluster, which ends with it. It is opened again after a
 * failure.
 */

const TIMEOUT_MILLIS = 15_000;
/** A retry begins the whole run again, so a busy member must get the time to finish it. */
const WHOLE_RUN_TIMEOUT_MILLIS = 120_000;
const RETRY_MILLIS = 250;
const RETRY_MILLIS_MAX = 8_000;

/** Close codes of the application: an HTTP status plus this number. */
const APPLICATION_CODE = 4_000;
const IDLE = APPLICATION_CODE + 408;
const OPEN = 1;

export interface Listener<R> {
  /** The connection is open. The server has no simulation yet. */
  opened(): void;
  received(response: R): void;
  /** The connection failed and is retried automatically. */
  disconnected(why: string): void;
  /** The server refused the request. There is no automatic retry. */
  refused(why: string): void;
}

function address(): string {
  return `${location.protocol === 'https:' ? 'wss:' : 'ws:'}//${location.host}/ui/lab`;
}

export class LabSocket<R> {
  private socket: WebSocket | null = null;
  private isEnded = false;
  private attempts = 0;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private timeout: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly listener: Listener<R>) {}

  get isOpen(): boolean {
    return this.socket?.readyState === OPEN;
  }

  /** Opens the connection, unless it is open or about to be. */
  open(): void {
    if (this.socket || this.retry !== undefined || this.isEnded) return;
    const socket = new WebSocket(address());
    this.socket = socket;
    this.expect();
    socket.onopen = () => {
      clearTimeout(this.timeout);
      this.listener.opened();
    };
    socket.onmessage = (event) => {
      clearTimeout(this.timeout);
      this.attempts = 0;
      this.listener.received(JSON.parse(String(event.data)) as R);
    };
    socket.onclose = (event) => this.lost(event.code, event.reason);
  }

  send(request: StartRequest | ContinueRequest | CompareRequest): void {
    this.socket?.send(JSON.stringify(request.kind === 'continue' ? request : { ...request, token: credential() }));
    this.expect(request.kind === 'compare' ? WHOLE_RUN_TIMEOUT_MILLIS : TIMEOUT_MILLIS);
  }

  close(): void {
    this.isEnded = true;
    this.drop();
  }

  /** Closes the connection if the server does not respond in time. */
  private expect(millis = TIMEOUT_MILLIS): void {
    clearTimeout(this.timeout);
    this.timeout = setTimeout(() => this.lost(0, ''), millis);
  }

  private drop(): void {
    clearTimeout(this.timeout);
    clearTimeout(this.retry);
    this.retry = undefined;
    if (this.socket) {
      this.socket.onopen = this.socket.onmessage = this.socket.onclose = null;
      this.socket.close();
      this.socket = null;
    }
  }

  private lost(code: number, reason: string): void {
    this.drop();
    if (code === IDLE) return;
    const status = code - APPLICATION_CODE;
    if (status >= 400 && status < 500) {
      const refusal = new Refusal(status, reason);
      noticed(refusal);
      this.listener.refused(reason);
      return;
    }
    this.retry = setTimeout(() => {
      this.retry = undefined;
      this.open();
    }, Math.min(RETRY_MILLIS_MAX, RETRY_MILLIS * 2 ** this.attempts++));
    this.listener.disconnected(reason);
  }
}
