/** As a restore chooses one for its own server. */
export { freePort } from '../../../controller/adapters/backup/free-port.ts';
