/**
 * The first click of a double click may put another button under the pointer, such as the one that confirms a question.
 * The user has not seen that button, so it does not get the second click.
 */
export function guardDoubleClicks(): void {
  let first: { readonly button?: Element | undefined; readonly label?: string | undefined } = {};
  const onClick = (event: MouseEvent): void => {
    const button = (event.target instanceof Element && event.target.closest('button')) || undefined;
    const label = button?.textContent ?? undefined;
    if (event.detail <= 1) first = { button, label };
    else if (button !== undefined && (button !== first.button || label !== first.label)) {
      event.preventDefault();
      event.stopPropagation();
    }
  };
  addEventListener('click', onClick, { capture: true });
}
