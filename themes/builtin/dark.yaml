description: for a dark terminal, on its own background
# The greys are nearly neutral, so that terminals with 256 colours also show them as greys.
colours:
  text: "#c8ccd4"
  strong: "#f2f4f8"
  dim: "#9b9fa8"
  faint: "#747982"
  accent: "#5ec4d6"
  good: "#8fc98b"
  warn: "#e0ac5c"
  bad: "#f0686c"
  changed: "#c79bf2"
  border: "#4e5259"
  selected: "#33373f"
  panel: "#24262b"
