/** The name of the RDB auxiliary field in which Piazza stores the cluster's ACL users. */
export const USERS_FIELD = 'piazza-users';
