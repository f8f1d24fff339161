description: for a light terminal, on its own background
# The greys are nearly neutral, so that terminals with 256 colours also show them as greys.
colours:
  text: "#303338"
  strong: "#0d0e11"
  dim: "#63676f"
  faint: "#8a8f99"
  accent: "#0c7489"
  good: "#2f7d32"
  warn: "#9a6200"
  bad: "#c4262e"
  changed: "#7b3fc4"
  border: "#b4b8bf"
  selected: "#dfe3e8"
  panel: "#eef0f3"
