// The merchant's console.
import { createRoot } from "react-dom/client";
import { usePath } from "../design";
import { Join } from "./access/Join";
import { SessionGuard } from "./access/SessionGuard";
import { Console } from "./Console";

function App(): JSX.Element {
  if (usePath() === "/console/join") return <Join />;
  return <SessionGuard><Console /></SessionGuard>;
}

const root = document.getElementById("root");
if (root) createRoot(root).render(<App />);
