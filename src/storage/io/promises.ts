/** Converts between the promises of libraries and servers, and the tasks of the storage engine. */
import { runTask, type Task, until } from '../../common/task.ts';

export const promiseOf = <Result>(task: Task<Result>): Promise<Result> =>
  new Promise((resolve, reject) => runTask(task, reject, resolve));

export const awaited = <Result>(begin: () => Promise<Result>): Task<Result> =>
  until((resolve, reject) => void begin().then(resolve, reject));
