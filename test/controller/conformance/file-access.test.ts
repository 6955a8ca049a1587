import { inCheckout } from '../commands/access/deployment.ts';
import { groupAccessSuite } from './group-access.suite.ts';

groupAccessSuite(inCheckout);
