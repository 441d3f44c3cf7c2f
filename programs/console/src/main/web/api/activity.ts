import { readLookActivityResponse, type LookActivityResponse } from '#api';
import { ask } from './gateway';

/** Returns slow requests, hot keys and subscribers of any member, through the one that served the page. */
export async function activityOf(member: string): Promise<LookActivityResponse> {
  return readLookActivityResponse(await ask('/ui/activity', { member }));
}
