/** The name of the field in which a dump has the users of its cluster. */
export const USERS_FIELD = 'piazza-users';
