/** As a restore chooses one for its own server. */
export { freePort } from '../../../controller/backup/free-port.ts';
