/** The section `TLS` of INFO: the certificates, and how long they are valid. */
import { wallNow } from '../../../../common/io/clock.ts';
import type { ClientTls } from '../../connections/io/client-tls.ts';
import type { InfoField, InfoSection } from '../../info/info.ts';

export function tlsSectionOf(encryption: ClientTls | undefined): InfoSection {
  const certificates = encryption?.certificates;
  const fieldsOf = (name: 'server' | 'ca'): readonly InfoField[] => {
    const found = certificates?.[name];
    const leftMs = found === undefined ? 0 : Date.parse(found.validTo) - wallNow();
    return [
      [`tls_${name}_cert_serial`, found?.serialNumber ?? 'none'],
      [`tls_${name}_cert_expires_in_seconds`, Math.floor(leftMs / 1_000)],
    ];
  };
  return ['TLS', [...fieldsOf('server'), ...fieldsOf('ca')]];
}
